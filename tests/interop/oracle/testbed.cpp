#include "testbed.hpp"

namespace durability::interop {
namespace {

Vendor vendor_of(const oracle::Endpoint& endpoint) {
    return endpoint.vendor == oracle::Vendor::cyclone ? Vendor::cyclone : Vendor::fastdds;
}

}  // namespace

Testbed::Testbed(oracle::Network network, std::string_view rules) {
    if (network == oracle::Network::two_hosts) {
        connect_hosts();
        std::filesystem::remove_all(world().directory() / "conf.d");
    } else {
        loopback_ = std::make_unique<World>();
    }
    world().configure(rules, "");
    world().add_daemon_options({"--log-level", "trace"});
}

Testbed::Testbed() {
    connect_hosts();
    std::filesystem::copy(packaged_rules().parent_path().parent_path() / "durabilityd.yaml",
                          world().directory(),
                          std::filesystem::copy_options::overwrite_existing);
}

void Testbed::connect_hosts() {
    first_ = std::make_unique<no_harm::Host>("first", 1);
    second_ = std::make_unique<no_harm::Host>("second", 2);
    first_->connect_to(*second_);
}

std::unique_ptr<test::Process> Testbed::publisher(const oracle::Endpoint& endpoint,
                                                  const Words& options) const {
    if (loopback_) return loopback_->publisher(vendor_of(endpoint), options);
    return (endpoint.is_remote ? second_ : first_)->publisher(vendor_of(endpoint), options);
}

std::unique_ptr<test::Process> Testbed::subscriber(const oracle::Endpoint& endpoint,
                                                   const Words& options) const {
    if (loopback_) return loopback_->subscriber(vendor_of(endpoint), options);
    return (endpoint.is_remote ? second_ : first_)->subscriber(vendor_of(endpoint), options);
}

}  // namespace durability::interop
