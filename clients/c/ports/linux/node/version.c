#include "options.h"

#ifndef NODE_BOARD
#define NODE_BOARD "linux"
#endif
#ifndef NODE_VERSION
#define NODE_VERSION "0.8.0"
#endif

const char node_board[] = NODE_BOARD, node_version[] = NODE_VERSION;
