# Builds the signer as an ESP-IDF component.
idf_component_register(SRCS "telltale.c" INCLUDE_DIRS "." REQUIRES mbedtls)
