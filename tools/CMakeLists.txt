add_subdirectory(durabilityctl)
add_subdirectory(fleet)
add_subdirectory(preload)
