cmake_minimum_required(VERSION 3.16)
include($ENV{IDF_PATH}/tools/cmake/project.cmake)

# The library's idf_component.yml does not apply to the folder that stands in for it here.
set(version "${IDF_VERSION_MAJOR}.${IDF_VERSION_MINOR}")
if(version VERSION_LESS 5.3 OR version VERSION_GREATER_EQUAL 6.0)
  message(WARNING "This firmware is written for ESP-IDF 5.3 to 5.5, not ${version}.")
endif()

project(seismic-node)

# Make SNTP subtract the network's delay, check that a reply matches its request, and retry after 15 s instead of
# backing off to 150 s: TLS waits for the time, and the queue holds about 70 s. menuconfig has none of these options.
idf_component_get_property(lwip lwip COMPONENT_LIB)
target_compile_definitions(${lwip} PRIVATE SNTP_COMP_ROUNDTRIP=1 SNTP_CHECK_RESPONSE=2 SNTP_RETRY_TIMEOUT_EXP=0)
