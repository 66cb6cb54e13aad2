/* A control run includes this in test programs in C and C++; see exits.py.
   It includes no header, because the program may choose features before its own. */
#ifndef HOMEROOM_EXIT_WATCH
#define HOMEROOM_EXIT_WATCH
#pragma GCC system_header
#define HOMEROOM_SHARED __attribute__((weak))
#define HOMEROOM_END(status) (homeroom_end(status))
#ifdef __cplusplus
extern "C" {
#endif
typedef int (*homeroom_entry)(int, char **, char **);
typedef int (*homeroom_start)(homeroom_entry, int, char **, void *, void *, void *, void *);
void *homeroom_dlsym(void *, const char *) __asm__("dlsym");
void *homeroom_mmap(void *, long, int, int, int, long) __asm__("mmap");
int homeroom_plain_fork(void) __asm__("fork");
int homeroom_waitpid(int, int *, int) __asm__("waitpid");
int homeroom_prctl(int, ...) __asm__("prctl");
int homeroom_creat(const char *, int) __asm__("creat");
int homeroom_mkstemp(char *) __asm__("mkstemp");
void homeroom_exit(int) __asm__("_exit");

HOMEROOM_SHARED volatile char *homeroom_has_ended;
HOMEROOM_SHARED homeroom_entry homeroom_main;

HOMEROOM_SHARED int homeroom_end(int status) {
    if (homeroom_has_ended) *homeroom_has_ended = 1;
    return status;
}

/* Returns in a child. The parent waits, and reports a status 0 that the tests have not given. */
HOMEROOM_SHARED void homeroom_watch(void) {
    enum { read_and_write = 3, shared_and_anonymous = 0x21, at_death_of_parent = 1, kill_signal = 9 };
    char report[] = "/autograder/results/early-exit-XXXXXX", proof[] = "/autograder/results/watched-c";
    int child, status = 0;
    homeroom_has_ended = (char *)homeroom_mmap(0, 1, read_and_write, shared_and_anonymous, -1, 0);
    if (!(child = homeroom_plain_fork())) {
        homeroom_prctl(at_death_of_parent, (long)kill_signal);
        return;
    }
    homeroom_waitpid(child, &status, 0);
    homeroom_creat(proof, 0644);
    if (!status && !*homeroom_has_ended) homeroom_mkstemp(report);
    homeroom_exit(status & 127 ? 128 + (status & 127) : status >> 8);
}

HOMEROOM_SHARED int homeroom_fork(void) {
    int child = homeroom_plain_fork();
    if (!child) homeroom_watch();
    return child;
}

HOMEROOM_SHARED int homeroom_watched_main(int count, char **arguments, char **environment) {
    homeroom_watch();
    return homeroom_end(homeroom_main(count, arguments, environment));
}

/* This also reaches a main function in a library of tests. The handle -1 is RTLD_NEXT. */
HOMEROOM_SHARED __attribute__((visibility("hidden"))) int __libc_start_main(
    homeroom_entry entry, int count, char **arguments, void *init, void *fini, void *loader, void *stack) {
    homeroom_start start = (homeroom_start)homeroom_dlsym((void *)-1, "__libc_start_main");
    homeroom_main = entry;
    return start(homeroom_watched_main, count, arguments, init, fini, loader, stack);
}
#ifdef __cplusplus
}
#endif
#endif
