#include "oracle/ceilings.hpp"
std::string oracle::above_ceilings(const Tally&) {
    return "";
}
