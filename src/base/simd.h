// The SSE intrinsics up to 4.1. On arm64, SIMDe implements them with NEON (docs/decisions/0002-baseline-cpu.md).
#pragma once

#ifdef __x86_64__
#include <smmintrin.h>
#else
#define SIMDE_ENABLE_NATIVE_ALIASES
#include <simde/x86/sse4.1.h>
#endif
