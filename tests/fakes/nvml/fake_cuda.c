/*
 * A libcuda.so.1 for tests of the context check: FAKE_CUDA says what it does: ok, hang, none (no device seen), fail (no context to be had), crash.
 * FAKE_CUDA=dry, for a dry run of the checks of tests/gpu: devices by CUDA_VISIBLE_DEVICES and the file of the fake driver; contexts and faults are told to its control file.
 * Otherwise it runs kernels from their PTX, and follows the orders "cuda ..." of the fake driver's files.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define EXPORT __attribute__((visibility("default")))
#define NOT_INITIALISED 3
#define NO_DEVICE 100
#define ILLEGAL_ADDRESS 700
#define INVALID_PTX 218
#define NOT_FOUND 500
#define CONTEXT_MIB 400
#define DEFAULT_UUID "GPU-00000000-0000-0000-0000-%012d"
#define HANGS (-1)
#define CRASHES (-2)

static int initialised, faulted, mib;

static int does(const char *what) { const char *v = getenv("FAKE_CUDA"); return v && !strcmp(v, what); }

/* Place of a UUID or an index in the fake driver's file; -1: not there. */
static int place(const char *uuid) {
    const char *path = getenv("FAKE_NVML_CONFIG");
    FILE *f = path ? fopen(path, "r") : NULL;
    char line[512], value[400];
    int gpu = -1, found = -1, is_index = *uuid >= '0' && *uuid <= '9';
    while (f && fgets(line, sizeof line, f)) {
        if (sscanf(line, " [gpu%d]", &gpu) == 1) snprintf(value, sizeof value, is_index ? "%d" : DEFAULT_UUID, gpu);
        else if (is_index) continue;
        else if (sscanf(line, " uuid = %399s", value) == 1) found = found == gpu ? -1 : found;
        else if (sscanf(line, " mig = %399[^,]", value) != 1) continue;
        if (!strcmp(value, uuid)) found = gpu;
    }
    if (f) fclose(f);
    return found;
}

/* As CUDA does: the list ends at the first name that is not known. */
static int visible(int *first) {
    const char *all = getenv("CUDA_VISIBLE_DEVICES");
    char names[4096];
    int n = 0;
    snprintf(names, sizeof names, "%s", all ? all : "");
    for (char *rest = names, *name; (name = strsep(&rest, ",")) && *name; n++) {
        int at = place(name);
        if (at < 0) break;
        if (n == 0 && first) *first = at;
    }
    return n;
}

static void tell(const char *what, int figure) {
    const char *path = getenv("FAKE_NVML_CONTROL");
    int gpu = 0, f = path ? open(path, O_WRONLY | O_APPEND | O_CLOEXEC) : -1;
    if (f < 0) return;
    visible(&gpu);
    if (!strcmp(what, "xid")) dprintf(f, "xid %d %d\n", gpu, figure);
    else dprintf(f, "%s %d %d %d\n", getenv("CUDA_MPS_PIPE_DIRECTORY") ? "mpsclient" : "client", gpu, (int)getpid(), figure);
    close(f);
}

/* The code of the last order "cuda GPU WHAT CODE" that names this GPU, or -1 for all. */
static int ordered(const char *what) {
    const char *files[] = { getenv("FAKE_NVML_CONFIG"), getenv("FAKE_NVML_CONTROL") };
    int own = -1, found = 0;
    visible(&own);
    for (int i = 0; i < 2; i++) {
        FILE *f = files[i] ? fopen(files[i], "r") : NULL;
        char line[512], word[64];
        int gpu, code;
        while (f && fgets(line, sizeof line, f)) {
            if (sscanf(line, i ? "cuda %d %63s %d" : " order = cuda %d %63s %d", &gpu, word, &code) == 3
                && (gpu == -1 || gpu == own) && !strcmp(word, what)) found = code;
        }
        if (f) fclose(f);
    }
    return found;
}

static int answer(const char *function) {
    int code;
    while ((code = ordered(function)) == HANGS) usleep(10000);
    if (code == CRASHES) abort();
    return code;
}

#define CALL() do { int code_ = answer(__func__); if (code_) return code_; } while (0)

/* ---- Kernels: PTX without branches, and only the instructions that Lepton's own kernels have. ---- */

enum { MOVE, PARAMETER, LOAD, STORE, MAD, WIDE, ADD, SHIFT, XOR, TO_FLOAT, TIMES, PLUS };
static const struct { const char *name; int does; } instructions[] = {
    { "mov.u32", MOVE }, { "mov.b32", MOVE }, { "cvta.to.global.u64", MOVE }, { "ld.param.u64", PARAMETER },
    { "ld.global.u32", LOAD }, { "ld.global.f32", LOAD }, { "st.global.u32", STORE }, { "st.global.f32", STORE },
    { "mad.lo.u32", MAD }, { "mul.wide.u32", WIDE }, { "add.u64", ADD }, { "shr.u32", SHIFT }, { "xor.b32", XOR },
    { "cvt.rn.f32.u32", TO_FLOAT }, { "mul.rn.f32", TIMES }, { "add.rn.f32", PLUS },
};
typedef union { uint64_t wide; uint32_t word; float real; } Value;
static struct { int does; Value *operands[4]; } steps[64];
static struct { char name[32]; Value value; } slots[128];
static int step_count, slot_count;
static const char *module_text;

/* A register, a parameter or a number. A parameter holds its place in the kernel's list. */
static Value *slot(const char *name) {
    for (int i = 0; i < slot_count; i++) if (!strcmp(slots[i].name, name)) return &slots[i].value;
    if (slot_count == 128) abort();
    snprintf(slots[slot_count].name, sizeof slots->name, "%s", name);
    slots[slot_count].value.wide = strtoull(name, NULL, 10);
    return &slots[slot_count++].value;
}

static int compile(char *text) {
    char *body = strchr(text, '{'), name[32];
    if (!body) return INVALID_PTX;
    *body++ = 0;
    step_count = slot_count = 0;
    for (char *at = text; (at = strstr(at, ".param")) && sscanf(at++, ".param .u64 %31[a-z_]", name) == 1;) {
        int place = slot_count;
        slot(name)->wide = (uint64_t)place;
    }
    for (char *line; (line = strsep(&body, ";"));) {
        const char *word = strtok(line, " \n");
        if (word && !strcmp(word, "ret")) return 0;
        if (!word || *word == '.') continue;
        size_t i = 0, known = sizeof instructions / sizeof *instructions;
        while (i < known && strcmp(instructions[i].name, word)) i++;
        if (i == known || step_count == 64) return INVALID_PTX;
        steps[step_count].does = instructions[i].does;
        for (i = 0; i < 4; i++) steps[step_count].operands[i] = slot((word = strtok(NULL, " ,[]")) ? word : "0");
        step_count++;
    }
    return INVALID_PTX;
}

static void run_thread(void **arguments, uint32_t flipped) {
    for (int i = 0; i < step_count; i++) {
        Value **o = steps[i].operands, *to = o[0], a = *o[1], b = *o[2];
        switch (steps[i].does) {
            case MOVE: *to = a; break;
            case PARAMETER: to->wide = *(uint64_t *)arguments[a.wide]; break;
            case LOAD: to->word = *(uint32_t *)a.wide; break;
            case STORE: *(uint32_t *)to->wide = a.word ^ flipped; break;
            case MAD: to->word = a.word * b.word + o[3]->word; break;
            case WIDE: to->wide = (uint64_t)a.word * b.word; break;
            case ADD: to->wide = a.wide + b.wide; break;
            case SHIFT: to->word = a.word >> b.word; break;
            case XOR: to->word = a.word ^ b.word; break;
            case TO_FLOAT: to->real = (float)a.word; break;
            case TIMES: to->real = a.real * b.real; break;
            case PLUS: to->real = a.real + b.real; break;
        }
    }
}

/* ---- The driver's calls. Device memory is memory of this process. ---- */

EXPORT int cuInit(unsigned flags) {
    (void)flags;
    CALL();
    initialised = !does("none") && !(does("dry") && !visible(NULL));
    return initialised ? 0 : NO_DEVICE;
}
EXPORT int cuDriverGetVersion(int *version) { *version = 13000; return 0; }
EXPORT int cuDeviceGetCount(int *n) { *n = does("dry") ? visible(NULL) : 1; return initialised ? 0 : NOT_INITIALISED; }
EXPORT int cuDeviceGet(int *device, int ordinal) { *device = ordinal; return 0; }
EXPORT int cuDevicePrimaryCtxRetain(void **context, int device) {
    (void)device;
    if (does("hang")) for (;;) pause();
    if (does("crash")) abort();
    if (does("fail")) return 2;
    CALL();
    if (does("dry")) tell("client", mib = CONTEXT_MIB);
    *context = context;
    return 0;
}
EXPORT int cuDevicePrimaryCtxRelease(int device) { (void)device; return 0; }
EXPORT int cuDevicePrimaryCtxRelease_v2(int device) { (void)device; return 0; }
EXPORT int cuCtxSetCurrent(void *context) { (void)context; return 0; }
EXPORT int cuGetErrorName(int code, const char **name) { (void)code; *name = "CUDA_ERROR_OF_THE_FAKE"; return 0; }
EXPORT int cuGetErrorString(int code, const char **text) { (void)code; *text = "error of the fake"; return 0; }
EXPORT int cuMemAlloc_v2(void **address, size_t bytes) {
    CALL();
    *address = malloc(bytes);
    if (does("dry")) tell("client", mib += (int)(bytes >> 20));
    return 0;
}
EXPORT int cuMemFree_v2(void *address) { free(address); return 0; }
EXPORT int cuMemcpyHtoD_v2(void *to, const void *from, size_t bytes) { CALL(); memcpy(to, from, bytes); return 0; }
EXPORT int cuMemcpyDtoH_v2(void *to, const void *from, size_t bytes) { CALL(); memcpy(to, from, bytes); return 0; }
EXPORT int cuModuleLoadData(void **module, const void *image) { (void)image; *module = module; return 0; }
EXPORT int cuModuleLoadDataEx(void **module, const char *image, unsigned count, void *options, void *values) {
    (void)count; (void)options; (void)values;
    CALL();
    *module = module;
    module_text = strdup(image);
    return compile(strdup(image));
}
EXPORT int cuModuleGetFunction(void **function, void *module, const char *name) {
    char entry[128];
    (void)module;
    *function = function;
    snprintf(entry, sizeof entry, ".entry %s(", name);
    return module_text && !strstr(module_text, entry) ? NOT_FOUND : 0;
}
EXPORT int cuFuncGetAttribute(int *value, int attribute, void *function) {
    (void)function;
    *value = attribute == 0 ? 1024 : 0;
    return 0;
}
/* A kernel from cuModuleLoadData is not run: it is taken for the one of tests/gpu that faults. */
EXPORT int cuLaunchKernel(
    void *function, unsigned gx, unsigned gy, unsigned gz, unsigned bx, unsigned by, unsigned bz,
    unsigned shared, void *stream, void **arguments, void **extra) {
    (void)function; (void)gy; (void)gz; (void)by; (void)bz; (void)shared; (void)stream; (void)extra;
    CALL();
    faulted = !module_text;
    unsigned wrong = (unsigned)ordered("wrong");
    Value *block = slot("%ctaid.x"), *thread = slot("%tid.x");
    slot("%ntid.x")->word = bx;
    for (block->word = 0; !faulted && block->word < gx; block->word++)
        for (thread->word = 0; thread->word < bx; thread->word++)
            run_thread(arguments, (gx - 1 - block->word) * bx + thread->word < wrong);
    return 0;
}
EXPORT int cuCtxSynchronize(void) {
    CALL();
    if (!faulted) return 0;
    tell("xid", 31);
    return ILLEGAL_ADDRESS;
}
