// Times `durabilityctl import` and `export` against zstd(1) on the same bytes, and reports their
// peak memory. The daemon syncs what it imports and export syncs its file; zstd syncs nothing.
//   bench_exchange [--size 1GiB] [--sample 1MiB] [--dir DIR]
#include "../support/scratch_folder.hpp"

#include "base/clock.hpp"
#include "base/text.hpp"
#include "config/quantity.hpp"
#include "control/transfer_client.hpp"
#include "exchange/file_stream.hpp"
#include "exchange/state_writer.hpp"

#include <fmt/format.h>

#include <csignal>
#include <functional>
#include <random>
#include <stdexcept>
#include <thread>

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>

namespace {

using namespace durability;
using Words = std::vector<std::string>;

struct Settings {
    std::uint64_t size{1U << 30U};
    std::uint64_t sample{1U << 20U};
    std::string folder{"/var/tmp"};
};

// Samples like point clouds: random walks of 16-bit values, which zstd shrinks to about a half.
class Clouds final : public ContentSource {
  public:
    Clouds(const Settings& settings, exchange::Sink& copy)
        : payload_(settings.sample), copy_(copy) {
        topic_.topic = "clouds";
        GroupMeta& group = topic_.groups.emplace_back();
        group.key.topic = topic_.topic;
        group.key.type = "Cloud";
        group.qos.durability = DurabilityKind::transient_local;
        group.qos.reliability = ReliabilityKind::reliable;
        topic_.writers.emplace_back();
        topic_.revision.samples = settings.size / settings.sample;
        topic_.payload_bytes = topic_.revision.samples * settings.sample;
    }

    [[nodiscard]] const TopicDescription& description() const override { return topic_; }
    [[nodiscard]] Result<const ContentSample*> next() override {
        if (sample_.arrival++ == topic_.revision.samples) return nullptr;
        std::uint64_t bits = 0;
        for (std::size_t at = 4; at + 2 <= payload_.size(); at += 2, bits >>= 3U) {
            if (at % 32 == 4) bits = random_();
            value_ = static_cast<std::uint16_t>(value_ + (bits & 3U) - ((bits >> 2U) & 1U) * 3);
            std::memcpy(payload_.data() + at, &value_, 2);
        }
        if (auto copied = copy_.write(payload_); !copied) return tl::unexpected(copied.error());
        sample_.payload = payload_;
        return &sample_;
    }

  private:
    TopicDescription topic_;
    Buffer payload_;
    exchange::Sink& copy_;
    ContentSample sample_;
    std::mt19937_64 random_{1};
    std::uint16_t value_{0};
};

void write_inputs(const Settings& settings, const test::ScratchFolder& folder) {
    const auto create = [&](const char* name) {
        return exchange::NewFile::create(folder.path(name), exchange::IfExists::refuse).value();
    };
    const auto raw = create("raw");
    const auto file = create("in.mcap");
    Clouds clouds(settings, *raw);
    exchange::StateWriter writer(*file, {});
    if (!writer.add(clouds) || !writer.finish() || !raw->commit() || !file->commit()) ::_exit(1);
}

// In a child, so that its memory is not counted for later children.
pid_t start(const std::function<void()>& work) {
    const pid_t child = ::fork();
    if (child < 0) throw std::runtime_error("fork failed");
    if (child > 0) return child;
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    work();
    ::_exit(0);
}

pid_t start(Words words) {
    return start([&] {
        std::vector<char*> arguments(words.size() + 1);
        std::ranges::transform(words, arguments.begin(), [](auto& word) { return word.data(); });
        ::dup2(::open("/dev/null", O_WRONLY | O_CLOEXEC), STDOUT_FILENO);
        ::execvp(arguments[0], arguments.data());
        ::_exit(127);
    });
}

// Returns the peak resident bytes.
std::uint64_t finish(pid_t child, const std::string& what) {
    int status = 0;
    rusage usage{};
    if (::wait4(child, &status, 0, &usage) != child || status != 0)
        throw std::runtime_error(what + " failed");
    return static_cast<std::uint64_t>(usage.ru_maxrss) << 10U;
}

struct Measured {
    double seconds{0};
    std::uint64_t memory{0};
};

Measured measure(const Words& words) {
    ::sync();
    const MonoTime begun = system_now().mono;
    const std::uint64_t memory = finish(start(words), words[0] + " " + words[1]);
    return {std::chrono::duration<double>(system_now().mono - begun).count(), memory};
}

void await_daemon(const std::string& socket) {
    const MonoTime end = after(system_now().mono, std::chrono::minutes{1});
    while (!control::feed({socket})) {
        if (system_now().mono > end) throw std::runtime_error("durabilityd does not answer");
        std::this_thread::sleep_for(std::chrono::milliseconds{10});
    }
}

void run(const Settings& settings) {
    const auto programs = std::filesystem::read_symlink("/proc/self/exe").parent_path();
    const std::string tool = programs / "durabilityctl";
    const test::ScratchFolder folder(settings.folder);
    finish(start([&] { write_inputs(settings, folder); }), "writing the input");
    const std::string config = folder.write(
        "durabilityd.yaml",
        "log: {level: error}\ntopics:\n  - {topic: clouds, serve: transient_local, storage: disk, "
        "contract: {history: keep_all, max_samples: unlimited}}\n");
    const pid_t daemon = start({programs / "durabilityd",
                                "--offline",
                                "--config=" + config,
                                "--state-dir=" + folder.path("store"),
                                "--runtime-dir=" + folder.path("run")});
    const std::string socket = folder.path("run/control.sock");
    await_daemon(socket);

    const Measured packed = measure({"zstd", "-q", folder.path("raw")});
    std::filesystem::remove(folder.path("raw"));
    const Measured unpacked = measure({"zstd", "-dq", folder.path("raw.zst")});
    const Measured imported = measure({tool, "import", folder.path("in.mcap"), "--socket", socket});
    const Measured exported = measure({tool, "export", folder.path("a.mcap"), "--socket", socket});
    ::kill(daemon, SIGTERM);
    const std::uint64_t daemon_memory = finish(daemon, "durabilityd");
    const Measured at_rest =
        measure({tool, "export", folder.path("b.mcap"), "--state-dir", folder.path("store")});

    fmt::print("{} in samples of {}; {} as MCAP. Targets: ratio 0.70, memory {}.\n",
               rounded_size(settings.size),
               rounded_size(settings.sample),
               rounded_size(std::filesystem::file_size(folder.path("a.mcap"))),
               rounded_size(settings.sample + (64U << 20U)));
    const auto print_row = [](const char* what, const Measured& ours, const Measured& zstd) {
        fmt::print("{:<22}{:6.2f} s   zstd {:6.2f} s   ratio {:.2f}   memory {}\n",
                   what,
                   ours.seconds,
                   zstd.seconds,
                   zstd.seconds / ours.seconds,
                   rounded_size(ours.memory));
    };
    print_row("export from a daemon", exported, packed);
    print_row("export --state-dir", at_rest, packed);
    print_row("import", imported, unpacked);
    fmt::print("The daemon's peak memory was {}.\n", rounded_size(daemon_memory));
}

Settings settings_of(const Words& words) {
    Settings settings;
    for (std::size_t i = 0; i < words.size(); i += 2) {
        const std::string value = i + 1 < words.size() ? words[i + 1] : "";
        const std::uint64_t size = config::read_size(value).value_or(0);
        if (words[i] == "--dir" && !value.empty()) {
            settings.folder = value;
        } else if ((words[i] == "--size" || words[i] == "--sample") && size >= 8) {
            (words[i] == "--size" ? settings.size : settings.sample) = size;
        } else {
            throw std::runtime_error("usage: [--size 1GiB] [--sample 1MiB] [--dir DIR]");
        }
    }
    return settings;
}

}  // namespace

int main(int argc, char** argv) {
    try {
        run(settings_of({argv + 1, argv + argc}));
        return 0;
    } catch (const std::exception& error) {
        fmt::print(stderr, "bench_exchange: {}\n", error.what());
        return 1;
    }
}
