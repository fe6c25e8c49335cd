# Has what make demo, make lint and make test need.
FROM debian:12
COPY it/setup it/common.sh /tmp/it/
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates git make \
    && /tmp/it/setup lint unit && rm -rf /tmp/it /var/lib/apt/lists/* \
    && useradd --create-home --shell /bin/bash developer
ENV LANG=C.UTF-8
