/* A control run includes this in test programs in C and C++; see exits.py.
   It includes no header, because the program may choose features before its own. */
#ifndef HOMEROOM_EXIT_WATCH
#define HOMEROOM_EXIT_WATCH
#pragma GCC system_header
#define HOMEROOM_SHARED __attribute__((weak))
#define HOMEROOM_END(status) (homeroom_end(status))
#define HOMEROOM_EXEC(name) homeroom_##name
#ifdef __cplusplus
extern "C" {
#endif
typedef int (*homeroom_entry)(int, char **, char **);
typedef int (*homeroom_start)(homeroom_entry, int, char **, void *, void *, void *, void *);
typedef char *const *homeroom_texts;
typedef int (*homeroom_plain_exec)(const char *, homeroom_texts, homeroom_texts);
void *homeroom_dlsym(void *, const char *) __asm__("dlsym");
void *homeroom_mmap(void *, long, int, int, int, long) __asm__("mmap");
int homeroom_plain_fork(void) __asm__("fork");
int homeroom_getpid(void) __asm__("getpid");
int homeroom_waitpid(int, int *, int) __asm__("waitpid");
int homeroom_prctl(int, ...) __asm__("prctl");
int homeroom_creat(const char *, int) __asm__("creat");
int homeroom_mkstemp(char *) __asm__("mkstemp");
void homeroom_exit(int) __asm__("_exit");

HOMEROOM_SHARED volatile char *homeroom_has_ended;
HOMEROOM_SHARED homeroom_entry homeroom_main;
HOMEROOM_SHARED int homeroom_watched_process;

/* A child that has no watch of its own, as after vfork, must not speak for its parent. */
HOMEROOM_SHARED void homeroom_set_ended(char has_ended) {
    if (homeroom_getpid() == homeroom_watched_process) *homeroom_has_ended = has_ended;
}

HOMEROOM_SHARED int homeroom_end(int status) {
    homeroom_set_ended(1);
    return status;
}

/* An exec ends the tests only if it succeeds. Its arguments, which can call the work, are computed before. */
HOMEROOM_SHARED int homeroom_exec(
    const char *name, const char *path, homeroom_texts arguments, homeroom_texts environment) {
    homeroom_plain_exec plain = (homeroom_plain_exec)homeroom_dlsym(0, name);
    homeroom_set_ended(1);
    plain(path, arguments, environment);
    homeroom_set_ended(0);
    return -1;
}

#define HOMEROOM_WRAP_EXEC(name, plain, is_list, has_environment) \
    HOMEROOM_SHARED int homeroom_##name(const char *path, ...) { \
        char **arguments, **environment = 0; \
        unsigned count = 1, index; \
        __builtin_va_list rest; \
        __builtin_va_start(rest, path); \
        while (is_list && __builtin_va_arg(rest, char *)) count++; \
        __builtin_va_end(rest); \
        __builtin_va_start(rest, path); \
        arguments = is_list ? (char **)__builtin_alloca(count * sizeof path) : __builtin_va_arg(rest, char **); \
        for (index = 0; is_list && index < count; index++) arguments[index] = __builtin_va_arg(rest, char *); \
        if (has_environment) environment = __builtin_va_arg(rest, char **); \
        __builtin_va_end(rest); \
        return homeroom_exec(plain, path, arguments, environment); \
    }
HOMEROOM_WRAP_EXEC(execl, "execv", 1, 0)
HOMEROOM_WRAP_EXEC(execlp, "execvp", 1, 0)
HOMEROOM_WRAP_EXEC(execle, "execve", 1, 1)
HOMEROOM_WRAP_EXEC(execv, "execv", 0, 0)
HOMEROOM_WRAP_EXEC(execvp, "execvp", 0, 0)
HOMEROOM_WRAP_EXEC(execve, "execve", 0, 1)
HOMEROOM_WRAP_EXEC(execvpe, "execvpe", 0, 1)

/* Returns in a child. The parent waits, and reports a status 0 that the tests have not given. */
HOMEROOM_SHARED void homeroom_watch(void) {
    enum { read_and_write = 3, shared_and_anonymous = 0x21, at_death_of_parent = 1, kill_signal = 9 };
    char report[] = "/autograder/results/early-exit-XXXXXX", proof[] = "/autograder/results/watched-c";
    int child, status = 0;
    homeroom_has_ended = (char *)homeroom_mmap(0, 1, read_and_write, shared_and_anonymous, -1, 0);
    if (!(child = homeroom_plain_fork())) {
        homeroom_prctl(at_death_of_parent, (long)kill_signal);
        homeroom_watched_process = homeroom_getpid();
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
