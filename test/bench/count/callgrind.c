// A Node.js addon with which a process controls the callgrind that runs it. Without callgrind it does nothing.
#include <stddef.h>
#include <valgrind/callgrind.h>

// From Node-API, whose headers are not installed with every Node.js.
typedef void *callback(void *env, void *info);
int napi_create_function(void *env, const char *name, size_t length, callback *, void *data, void **result);
int napi_set_named_property(void *env, void *object, const char *name, void *value);

static void *begin(void *env, void *info) {
  CALLGRIND_START_INSTRUMENTATION;
  CALLGRIND_ZERO_STATS;
  return NULL;
}

static void *dump(void *env, void *info) {
  CALLGRIND_DUMP_STATS;
  return NULL;
}

static void add(void *env, void *exports, const char *name, callback *body) {
  void *function;
  napi_create_function(env, NULL, 0, body, NULL, &function);
  napi_set_named_property(env, exports, name, function);
}

void *napi_register_module_v1(void *env, void *exports) {
  add(env, exports, "begin", begin);
  add(env, exports, "dump", dump);
  return exports;
}
