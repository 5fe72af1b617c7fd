# The reference model and its scenarios. It uses the standard library only, and no code of the daemon.
add_library(durability_oracle STATIC
    ceilings.cpp contract.cpp contract_model.cpp small_worlds.cpp disturbances.cpp duplicate_judge.cpp generator.cpp judge.cpp model.cpp rate.cpp reader_judge.cpp reception.cpp report.cpp
    scenario_text.cpp shrinker.cpp store_judge.cpp tally.cpp validity.cpp)
target_include_directories(durability_oracle PUBLIC ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(durability_oracle PRIVATE durability_warnings)
