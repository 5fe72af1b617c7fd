#include "oracle/rate.hpp"

#include <cmath>
#include <iomanip>
#include <sstream>
#include <stdexcept>

namespace oracle {
namespace {

constexpr double false_alarm_probability = 1e-5;
// Few events say little about their dispersion, so one more seed with this many is assumed.
constexpr double assumed_cluster = 2;

}  // namespace

// The events are taken to come in independent clusters of `dispersion` events. Given the clusters
// of the measurement, those of another run have a negative binomial distribution. That includes the
// error of the measurement, which matters for rare events and for long runs.
std::size_t ceiling(const Rate& rate, std::size_t seeds) {
    if (rate.seeds == 0) throw std::invalid_argument("a rate needs the seeds that were measured");
    if (seeds == 0) return 0;
    const double measured = rate.per_thousand * static_cast<double>(rate.seeds) / 1'000;
    const double cluster = (measured * rate.dispersion + assumed_cluster * assumed_cluster) /
                           (measured + assumed_cluster);
    const double shape = measured / cluster + 1;
    const double share = static_cast<double>(seeds) / static_cast<double>(seeds + rate.seeds);

    double clusters = 0;
    double log_probability = shape * std::log1p(-share);
    double probability_of_more = 1 - std::exp(log_probability);
    while (probability_of_more > false_alarm_probability) {
        log_probability += std::log(share * (clusters + shape) / (clusters + 1));
        probability_of_more -= std::exp(log_probability);
        ++clusters;
    }
    return static_cast<std::size_t>(std::ceil(clusters * cluster));
}

Rate EventCount::rate(std::size_t seeds) const {
    if (total_ == 0) return {.seeds = seeds};
    const auto total = static_cast<double>(total_);
    const double mean = total / static_cast<double>(seeds);
    return {.per_thousand = 1'000 * mean,
            .dispersion = static_cast<double>(squares_) / total - mean,
            .seeds = seeds};
}

std::string EventCount::excess(const Rate& allowed, std::size_t seeds) const {
    const std::size_t most = ceiling(allowed, seeds);
    // A single seed with many events is no evidence of a rate.
    if (total_ <= most || affected_seeds_ == 1) return {};
    return std::to_string(total_) + " in " + std::to_string(seeds) +
           " seeds, above the ceiling of " + std::to_string(most);
}

std::string text_of(const Rate& rate) {
    std::ostringstream out;
    out << std::fixed << std::setprecision(2) << "rate {" << rate.per_thousand << ", "
        << rate.dispersion << ", " << rate.seeds << '}';
    return out.str();
}

}  // namespace oracle
