# First put the package next to this file: pip wheel --no-deps --wheel-dir . PATH_OF_THE_REPOSITORY
FROM python:3.13-slim
COPY homeroom-*.whl /tmp/
RUN pip install --no-cache-dir /tmp/homeroom-*.whl \
    && useradd --system --uid 900 --create-home --home-dir $data homeroom \
    && install -d -o homeroom /var/cache/homeroom /var/lib/homeroom-bot
USER homeroom
ENV HOMEROOM_CACHE=/var/cache/homeroom HF_HOME=/var/cache/homeroom/hub
