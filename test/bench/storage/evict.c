// evict PID FILE: drops FILE from the page cache, and prints the percentage that is still cached.
// fadvise skips mapped pages, and etcd maps its database, so the mappings of FILE in PID are paged out first.
// That needs CAP_SYS_NICE.
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

static void page_out(int pid, const char *path) {
  char line[8192], name[4096];
  snprintf(name, sizeof name, "/proc/%d/maps", pid);
  FILE *maps = fopen(name, "r");
  if (maps == NULL) err(1, "%s", name);
  int process = syscall(SYS_pidfd_open, pid, 0);
  while (fgets(line, sizeof line, maps)) {
    unsigned long from, to;
    if (sscanf(line, "%lx-%lx %*s %*s %*s %*s %4095[^\n]", &from, &to, name) != 3) continue;
    while (from < to && strcmp(name, path) == 0) {
      struct iovec range = {(void *)from, to - from};
      long done = syscall(SYS_process_madvise, process, &range, 1, MADV_PAGEOUT, 0);
      if (done <= 0) err(1, "cannot page out the mapping of %s", path);
      from += done;
    }
  }
}

int main(int count, char **args) {
  if (count != 3) errx(2, "usage: evict PID FILE");
  int file = open(args[2], O_RDONLY);
  if (file < 0 || fdatasync(file) != 0) err(1, "%s", args[2]);
  page_out(atoi(args[1]), realpath(args[2], NULL));
  posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED);
  size_t size = lseek(file, 0, SEEK_END), pages = (size + getpagesize() - 1) / getpagesize(), cached = 0;
  unsigned char *resident = malloc(pages);
  if (mincore(mmap(NULL, size, PROT_READ, MAP_SHARED, file, 0), size, resident) != 0) err(1, "mincore");
  for (size_t i = 0; i < pages; i++) cached += resident[i] & 1;
  printf("%f\n", 100.0 * cached / pages);
}
