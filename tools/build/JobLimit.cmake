# colcon and `make -j` start one compiler for each core, whatever the memory. Make has no job pools, so a launcher limits
# them: 1.5 GB for each unity unit, after 0.5 GB for the system.
cmake_host_system_information(RESULT memory_mib QUERY TOTAL_PHYSICAL_MEMORY)
math(EXPR fitting_compilers "(${memory_mib} - 500) / 1500")
if(fitting_compilers LESS 1)
    set(fitting_compilers 1)
endif()
set(DURABILITYD_COMPILE_JOBS ${fitting_compilers} CACHE STRING "Compilers that may run at once in a unity build; 0: no limit")
if(CMAKE_UNITY_BUILD AND DURABILITYD_COMPILE_JOBS GREATER 0)
    list(PREPEND CMAKE_CXX_COMPILER_LAUNCHER
        sh ${CMAKE_CURRENT_LIST_DIR}/limit-jobs ${PROJECT_BINARY_DIR}/CMakeFiles/compile-slot ${DURABILITYD_COMPILE_JOBS})
endif()
