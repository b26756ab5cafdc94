# This image has what the README's commands need. Ubuntu's backports have the .NET SDK, but its Node is too old.
FROM node:26-bookworm-slim AS node

FROM ubuntu:24.04
ARG DEBIAN_FRONTEND=noninteractive
RUN apt-get update \
    && apt-get install -y software-properties-common \
    && add-apt-repository -y ppa:dotnet/backports \
    && apt-get install -y --no-install-recommends \
        ca-certificates curl dotnet-sdk-11.0 git libatomic1 openssh-client procps python3 tzdata \
    && rm -rf /var/lib/apt/lists/*
COPY --from=node /usr/local /opt/node
ENV PATH=/opt/node/bin:$PATH
