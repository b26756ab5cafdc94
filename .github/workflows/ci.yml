name: CI

# Pull requests from forks are left out, because their code would run as root on the runner.
on:
  push:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    # A skipped test fails the run, and the Kubernetes tests need cgroups v1, which hosted runners lack.
    # CONTRIBUTING.md says what else the runner needs.
    runs-on: [self-hosted, linux, x64]
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: bash .ci/run
