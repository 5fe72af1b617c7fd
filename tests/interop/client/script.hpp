// An application on the topic "Table" that obeys lines on stdin, and answers each with "= RESULT".
//   client_VENDOR DOMAIN [ENCLAVE_FOLDER]
//   writer KIND     durable, shallow (durable with depth 1), latched, or best_effort
//   reader          creates one
//   matched         the number of the writer's readers
//   write ID SIZE   values are numbered from 1
//   service MS, stored MS   the two waits: ok, timeout, interrupted or bad_writer
//   copies MS       the second wait, for two daemons
//   history MS      the reader's wait: ok, timeout, unsupported, unavailable or bad_reader
//   listen KIND     Cyclone DDS: a participant's listener for `data` or `readers` takes everything
//   heard           how often that was called
//   take            "ID:NUMBER:VERDICT " for each value, and "gone " for a sample without data
#pragma once

#include "durability/client_common.h"

#include <array>
#include <chrono>
#include <cstdint>
#include <iostream>
#include <string>

namespace client {

inline std::string describe(bool has_data,
                            std::uint32_t id,
                            std::uint32_t number,
                            durability_verdict verdict) {
    constexpr std::array names{":duplicate ", ":new ", ":older ", ":restore "};
    if (!has_data) return "gone ";
    return std::to_string(id) + ":" + std::to_string(number) + names.at(verdict);
}

template <class Value>
Value argument() {
    Value value{};
    std::cin >> value;
    return value;
}

template <class Application>
int obey(int argc, char** argv) {
    if (argc < 2) return 2;
    Application application(static_cast<std::uint32_t>(std::stoul(argv[1])),
                            argc > 2 ? argv[2] : "");
    std::uint32_t number = 0;
    for (std::string command; std::cin >> command;) {
        std::string result = "ok";
        if (command == "writer") {
            application.create_writer(argument<std::string>());
        } else if (command == "reader") {
            application.create_reader();
        } else if (command == "matched") {
            result = std::to_string(application.matched());
        } else if (command == "write") {
            const auto id = argument<std::uint32_t>();
            application.write(id, ++number, argument<std::uint32_t>());
        } else if (command == "service" || command == "stored" || command == "copies") {
            const std::size_t daemons = command == "copies" ? 2 : 1;
            result = application.wait(
                command != "service", daemons, std::chrono::milliseconds{argument<int>()});
        } else if (command == "history") {
            result = application.wait_for_history(std::chrono::milliseconds{argument<int>()});
        } else if (command == "take") {
            result = application.take();
        } else if (!application.obey_own(command, result)) {
            return 2;
        }
        std::cout << "= " << result << '\n' << std::flush;
    }
    return 0;
}

}  // namespace client
