# Writes the version into the image's application description, where signing and uploading check it. ESP-IDF includes
# this file after it has read sdkconfig, and before esp_app_format reads the property.
idf_build_set_property(PROJECT_VER "${CONFIG_NODE_VERSION}")
