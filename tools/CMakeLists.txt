add_subdirectory(durabilityctl)
add_subdirectory(fleet)
