#include "scenario.hpp"

#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <future>

namespace durability::interop::no_harm {
namespace {

using Variants = std::map<std::string, std::function<void(Site&)>>;

// Empty when the scenario passes.
std::string failure_of(const std::function<void(Site&)>& scenario) {
    Site site;
    try {
        scenario(site);
        // A daemon that has died sends nothing either, which must not count as a pass.
        for (Host* host : {&site.robot, &site.remote}) {
            if (host->world().has_daemon()) host->world().stop_daemon();
        }
        return {};
    } catch (const std::exception& error) {
        return error.what() + site.robot.log() + site.remote.log();
    }
}

void run_variants(const Variants& variants) {
    if (const std::string reason = no_hosts(); !reason.empty()) return test::skip_test(reason);
    std::map<std::string, std::future<std::string>> runs;
    for (const auto& [label, scenario] : variants)
        runs[label] = std::async(std::launch::async, failure_of, scenario);
    for (auto& [label, result] : runs) {
        const std::string failure = result.get();
        INFO(label << ": " << failure);
        CHECK(failure.empty());
    }
}

}  // namespace

std::string requested_with(std::string_view contract) {
    return fmt::format("  - {{topic: '/*', storage: memory, contract: {{{}}}}}\n", contract);
}

void Site::cut_link() const {
    robot.drop_incoming();
    remote.drop_incoming();
}

void Site::restore_link() const {
    robot.accept_incoming();
    remote.accept_incoming();
}

void for_each_vendor(const std::function<void(Site&, Vendor)>& scenario) {
    Variants variants;
    for (const Vendor vendor : both_vendors)
        variants.emplace(name(vendor), [=](Site& site) { scenario(site, vendor); });
    run_variants(variants);
}

void for_each_vendor_and_end(const std::function<void(Site&, Vendor, Fate)>& scenario) {
    Variants variants;
    for (const Vendor vendor : both_vendors) {
        for (const Fate fate : {Fate::ended, Fate::killed}) {
            variants.emplace(fmt::format("{}, {}", name(vendor), name(fate)),
                             [=](Site& site) { scenario(site, vendor, fate); });
        }
    }
    run_variants(variants);
}

void for_each_vendor_and_confinement(
    const std::function<void(Site&, Vendor, const Words&)>& scenario) {
    Variants variants;
    for (const Vendor vendor : both_vendors) {
        for (const char* setting : {"localhost_only", "localhost_range"}) {
            variants.emplace(fmt::format("{}, {}", name(vendor), setting),
                             [=](Site& site) { scenario(site, vendor, {setting}); });
        }
    }
    run_variants(variants);
}

void run_once(const std::function<void(Site&)>& scenario) {
    run_variants({{"scenario", scenario}});
}

void expect_late_subscribers(const Host& host,
                             const std::map<std::string, Words>& values,
                             const std::string& qos,
                             const std::string& repeatable) {
    std::array nodes{Node(host, Vendor::cyclone, "late_1"), Node(host, Vendor::fastdds, "late_2")};
    for (Node& node : nodes) {
        for (const auto& [topic, expected] : values)
            node.subscribe(topic, qos);
    }
    for (const Node& node : nodes) {
        for (const auto& [topic, expected] : values) {
            for (const std::string& value : expected)
                node.await_value(topic, value);
        }
    }
    watch();
    for (Node& node : nodes) {
        for (const auto& [topic, expected] : values)
            node.expect_in_any_order(topic, expected, repeatable);
        node.end(Fate::ended);
    }
}

void latch_named(const Host& host, Node& node, const std::string& topic, const std::string& value) {
    node.latch(topic, value);
    host.await_stored(topic, value.substr(0, value.find('=')));
    // The graph message can come after the value, and a node without a name has other successors.
    host.await_output({"explain", topic}, "/" + node.node_name());
}

void latch_and_end(
    const Host& host, Node node, const std::string& topic, const std::string& value, Fate fate) {
    latch_named(host, node, topic, value);
    node.end(fate);
}

}  // namespace durability::interop::no_harm
