# Stories of applications with the client headers, and their judge. ../interop/stories and ../sim/stories play them.
durabilityd_add_test_library(durability_stories SOURCES generator.cpp judge.cpp story.cpp LIBS durability_oracle)
