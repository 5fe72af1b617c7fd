// The program around a service, as the control socket needs it. Called on the loop thread.
#pragma once

#include "control/metrics.hpp"
#include "runtime/runtime.hpp"

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace durability::runtime {

class ServiceHost {
  public:
    virtual ~ServiceHost() = default;

    // Adds what only the program knows.
    virtual void complete(ServiceStatus& status) = 0;
    virtual void run_beside_loop(std::function<void()> work) = 0;
    // The changed options that need a restart.
    virtual std::vector<std::string> pending_options() = 0;
    virtual Result<ReloadVerdict> reload() = 0;
    virtual void stop(std::string_view reason, bool goodbye) = 0;

    void with_metrics(Runtime& runtime,
                      control::MetricsFormat format,
                      std::function<void(std::string)> done) {
        runtime.status({}, [this, format, done = std::move(done)](ServiceStatus status) {
            complete(status);
            done(control::metrics_text(status, counters_, format));
        });
    }

  private:
    control::CounterMemory counters_;
};

}  // namespace durability::runtime
