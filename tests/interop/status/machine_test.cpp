// The status tells where the directories really are, and what the kernel says about the clock.
#include "console.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace durability::interop::no_harm::machine_test {
namespace {

// As after an initramfs, no path leads to the upper layer.
std::string overlay_on(const std::string& layer) {
    return fmt::format(
        "mkdir lower layer; {} layer; mkdir layer/upper layer/work; "
        "mount -t overlay overlay -o lowerdir=lower,upperdir=layer/upper,workdir=layer/work state; "
        "umount layer",
        layer);
}

void check_store_on(const std::string& mount, bool is_in_memory) {
    CAPTURE(mount);
    run_once([&](Site& site) {
        const Console console(site.robot);
        console.restart_after(mount);
        const std::string warning = "a reboot loses all";
        expect_text(console.type("durabilityctl keep /map"), warning, is_in_memory);
        latch_and_end(
            site.robot, {site.robot, Vendor::cyclone, "slam"}, "/map", "floor", Fate::ended);
        const std::string kept = console.type("durabilityctl keep /map");
        expect_text(kept, warning, is_in_memory);
        expect_text(kept, "and a reboot", !is_in_memory);
        for (const std::string& view :
             {console.type("durabilityctl"), console.page("/api/overview")}) {
            expect_text(view, warning, is_in_memory);
            expect_text(view, "survives a reboot", !is_in_memory);
        }
        expect_text(console.page("/api/topic?0/rt/map"), "Not a reboot", is_in_memory);
        expect_text(
            console.run("durabilityd --check-config").output, "lies in memory", is_in_memory);

        Node planner(site.robot, Vendor::cyclone, "planner");
        planner.latch_acknowledged("/task", "go");
        const std::string reloaded = console.type(
            "echo 'topics: [{topic: /task, storage: disk}]' >conf.d/task.yaml; durabilityctl "
            "reload");
        expect_text(reloaded, "survives no reboot", is_in_memory);
        expect_text(reloaded, "then survives a reboot", !is_in_memory);
    });
}

TEST_CASE("a store in memory is not said to survive a reboot") {
    check_store_on("mount -t tmpfs none state", true);
    check_store_on(overlay_on("mount -t tmpfs none"), true);
    // The layer is on a disk, unless the test itself runs on an overlay, which cannot be a layer.
    check_store_on(
        "[ $(stat -fc %T .) != overlayfs ] || exit 0; " + overlay_on("mount --bind layer"), false);
}

TEST_CASE("writes to a runtime directory on a disk count as wear") {
    run_once([](Site& site) {
        const Console console(site.robot, requested);
        const auto slam = site.robot.publisher(Vendor::cyclone,
                                               {"--topic",
                                                "rt/map",
                                                "--durability",
                                                "transient_local",
                                                "--history",
                                                "keep_last:1",
                                                "--size",
                                                "60000",
                                                "--rate",
                                                "4",
                                                "--count",
                                                "1000"});
        const std::string overview = console.await_text("durabilityctl", "wears out flash memory");
        expect_text(overview, "store.runtime_directory is on a disk");
        expect_text(overview, "--flush", false);

        console.restart_after("mount -t tmpfs none run");
        console.type("durabilityctl wait /map");
        expect_text(console.type("durabilityctl topics --json"), "\"disk_written_bytes\":0,");
    });
}

TEST_CASE("the status says whether the clock is synchronized, and what is missing") {
    run_once([](Site& site) {
        const Console console(site.robot);
        site.robot.world().stop_daemon();
        console.type("mount -t tmpfs none /run");
        const auto expect_line = [&](const std::string& answer, const std::string& line) {
            const auto daemon = console.start(fmt::format(
                "exec strace -DD -o /dev/null -e inject=/adjtime:{} durabilityd", answer));
            expect(daemon->wait_line("event=Ready", patience).has_value(), "the daemon starts");
            expect_text(console.type("durabilityctl status --wide"), line);
        };
        expect_line("retval=0", "clock synchronized");
        expect_line("retval=5", "chrony needs rtcsync");
        expect_line("error=EPERM", "create /run/durabilityd-clock/synchronized");
        console.type("install -D /dev/null /run/durabilityd-clock/synchronized");
        expect_line("error=EPERM", "clock synchronized");
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::machine_test
