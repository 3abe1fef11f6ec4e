/*
 * LD_PRELOAD library that logs a file's size after each fsync. Killing the server and truncating the file to that size
 * simulates the worst case of a power cut.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

static void note(int fd, off_t size) {
  const char *log = getenv("NOTE_SYNCS_IN");
  char link[64], path[4096], line[4200];
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(link, path, sizeof path - 1);
  if (log == NULL || length < 0) return;
  path[length] = '\0';
  int out = open(log, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  if (out < 0) return;
  int count = snprintf(line, sizeof line, "%lld %s\n", (long long)size, path);
  if (write(out, line, (size_t)count) != count) abort();
  close(out);
}

static int synced(int fd, const char *name) {
  struct stat before;
  int known = fstat(fd, &before);
  int (*real)(int) = (int (*)(int))dlsym(RTLD_NEXT, name);
  int result = real(fd);
  if (result == 0 && known == 0 && S_ISREG(before.st_mode)) note(fd, before.st_size);
  return result;
}

int fdatasync(int fd) { return synced(fd, "fdatasync"); }

int fsync(int fd) { return synced(fd, "fsync"); }
