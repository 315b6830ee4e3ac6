/*
 * A disk that is slow, stalls, is full or fails, for one process that is started with LD_PRELOAD: drills make controllers' disks bad with it.
 *
 * BAD_DISK names a file of 4096 bytes whose lines are rules, and which may change at any time (bad-disk.sh writes it):
 *
 *     CALLS PATTERN MILLISECONDS ERROR
 *
 * A call on a path that matches the pattern (as of fnmatch, * passes slashes) takes so long, or until its rule is gone, and then fails with that
 * error number, unless it is 0. The first rule that matches counts. CALLS, joined by commas:
 *
 *     sync    fsync, fdatasync
 *     write   what changes a file
 *     grow    what needs room: more bytes, a new file, a new directory; no room is seen to be left, too
 *     name    open, rename, mkdir, unlink
 *
 * What has been allocated before can be written on a full disk, as on a real one. And as there, the first half of a long write may be written
 * before one fails.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum { RULES = 4096, SHORT = 512, SYNC = 1, WRITE = 2, GROW = 4, NAME = 8 };

static const char *volatile rules;

__attribute__((constructor)) static void begin(void) {
  const char *file = getenv("BAD_DISK");
  int fd = file ? open(file, O_RDONLY | O_CLOEXEC) : -1;
  if (fd < 0) return;
  void *page = mmap(NULL, RULES, PROT_READ, MAP_SHARED, fd, 0);
  if (page != MAP_FAILED) rules = page;
  close(fd);
}

/* Without a rule nothing costs more than this look. */
static int is_well(void) { return !rules || !*rules || *rules == ' '; }

/* Whoever writes the rules may be in the midst of it: they count when they are seen twice. */
static void read_rules(char *into) {
  char again[RULES];
  do {
    memcpy(into, (const char *)rules, RULES);
    memcpy(again, (const char *)rules, RULES);
  } while (memcmp(into, again, RULES));
  into[RULES - 1] = 0;
}

static int calls_of(const char *words) {
  return (strstr(words, "sync") ? SYNC : 0) | (strstr(words, "write") ? WRITE : 0) | (strstr(words, "grow") ? GROW : 0) |
         (strstr(words, "name") ? NAME : 0);
}

static int find(int call, const char *path, long *millis, int *error) {
  char text[RULES], words[64], pattern[1024], *rest;
  if (is_well()) return 0;
  read_rules(text);
  for (char *line = strtok_r(text, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest))
    if (sscanf(line, "%63s %1023s %ld %d", words, pattern, millis, error) == 4 && (calls_of(words) & call) && !fnmatch(pattern, path, 0))
      return 1;
  return 0;
}

/* Returns the error that a call is to fail with, after the time that it takes; 0 for none. */
static int suffer(int call, const char *path) {
  const long step = 10;
  long millis, waited = 0;
  int error;
  while (find(call, path, &millis, &error)) {
    if (waited >= millis) return error;
    struct timespec pause = {0, step * 1000000};
    nanosleep(&pause, NULL);
    waited += step;
  }
  return 0;
}

static int suffer_file(int call, int fd) {
  char link[32], path[1024];
  if (is_well()) return 0;
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(link, path, sizeof path - 1);
  if (length < 0) return 0;
  path[length] = 0;
  return suffer(call, path);
}

/* offset -1: where the file is. */
static int suffer_write(int fd, off_t offset, size_t count) {
  struct stat file;
  if (is_well() || fstat(fd, &file) || !S_ISREG(file.st_mode)) return 0;
  if (offset < 0) offset = fcntl(fd, F_GETFL) & O_APPEND ? file.st_size : lseek(fd, 0, SEEK_CUR);
  return suffer_file(offset + (off_t)count > file.st_size ? WRITE | GROW : WRITE, fd);
}

/* How much of a write that is to fail is done; 0 when it fails at once. */
static size_t half(int error, size_t count) { return error && count > SHORT ? count / 2 : 0; }

#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))
#define SUFFER(how) \
  do { \
    int number = (how); \
    if (number) return errno = number, -1; \
  } while (0)

int fsync(int fd) {
  SUFFER(suffer_file(SYNC, fd));
  return REAL(fsync)(fd);
}

int fdatasync(int fd) {
  SUFFER(suffer_file(SYNC, fd));
  return REAL(fdatasync)(fd);
}

ssize_t write(int fd, const void *bytes, size_t count) {
  int error = suffer_write(fd, -1, count);
  size_t done = half(error, count);
  if (!done) SUFFER(error);
  return REAL(write)(fd, bytes, done ? done : count);
}

ssize_t pwrite(int fd, const void *bytes, size_t count, off_t offset) {
  int error = suffer_write(fd, offset, count);
  size_t done = half(error, count);
  if (!done) SUFFER(error);
  return REAL(pwrite)(fd, bytes, done ? done : count, offset);
}

ssize_t pwrite64(int fd, const void *bytes, size_t count, off64_t offset) { return pwrite(fd, bytes, count, offset); }

ssize_t writev(int fd, const struct iovec *parts, int number) {
  size_t count = 0;
  for (int i = 0; i < number; i++) count += parts[i].iov_len;
  SUFFER(suffer_write(fd, -1, count));
  return REAL(writev)(fd, parts, number);
}

int ftruncate(int fd, off_t length) {
  struct stat file;
  SUFFER(suffer_file(!fstat(fd, &file) && length > file.st_size ? WRITE | GROW : WRITE, fd));
  return REAL(ftruncate)(fd, length);
}

int ftruncate64(int fd, off64_t length) { return ftruncate(fd, length); }

int fallocate(int fd, int mode, off_t offset, off_t length) {
  SUFFER(suffer_file(WRITE | GROW, fd));
  return REAL(fallocate)(fd, mode, offset, length);
}

int fallocate64(int fd, int mode, off64_t offset, off64_t length) { return fallocate(fd, mode, offset, length); }

int openat(int at, const char *path, int flags, ...) {
  va_list more;
  va_start(more, flags);
  mode_t mode = flags & (O_CREAT | __O_TMPFILE) ? va_arg(more, mode_t) : 0;
  va_end(more);
  if (!is_well()) SUFFER(suffer((flags & O_CREAT) && access(path, F_OK) ? NAME | GROW : NAME, path));
  return REAL(openat)(at, path, flags, mode);
}

#define OPEN(name, ...) \
  { \
    va_list more; \
    va_start(more, flags); \
    mode_t mode = flags & (O_CREAT | __O_TMPFILE) ? va_arg(more, mode_t) : 0; \
    va_end(more); \
    return openat(__VA_ARGS__, path, flags, mode); \
  }

int openat64(int at, const char *path, int flags, ...) OPEN(openat64, at)
int open(const char *path, int flags, ...) OPEN(open, AT_FDCWD)
int open64(const char *path, int flags, ...) OPEN(open64, AT_FDCWD)

int rename(const char *from, const char *to) {
  SUFFER(suffer(NAME, to));
  return REAL(rename)(from, to);
}

int mkdir(const char *path, mode_t mode) {
  SUFFER(suffer(NAME | GROW, path));
  return REAL(mkdir)(path, mode);
}

int unlink(const char *path) {
  SUFFER(suffer(NAME, path));
  return REAL(unlink)(path);
}

int statvfs(const char *path, struct statvfs *told) {
  int result = REAL(statvfs)(path, told);
  long millis;
  int error;
  if (!result && find(GROW, path, &millis, &error) && error) told->f_bfree = told->f_bavail = 0;
  return result;
}

int statvfs64(const char *path, struct statvfs64 *told) { return statvfs(path, (struct statvfs *)told); }
