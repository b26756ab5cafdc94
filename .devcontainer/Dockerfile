# This image has what the README's commands need. Ubuntu packages the .NET SDK, but its Node is too old.
FROM node:20-bookworm-slim AS node

FROM ubuntu:24.04
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        ca-certificates curl dotnet-sdk-10.0 git libatomic1 openssh-client procps python3 tzdata \
    && rm -rf /var/lib/apt/lists/*
COPY --from=node /usr/local /opt/node
ENV PATH=/opt/node/bin:$PATH
