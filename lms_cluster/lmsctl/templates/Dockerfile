# compose.yaml says how to build the wheel and this image.
FROM python:3.13-slim
COPY homeroom-*.whl /tmp/
RUN pip install --no-cache-dir /tmp/homeroom-*.whl \
    && useradd --system --uid 900 --create-home --home-dir $data homeroom \
    && install -d -o homeroom /var/cache/homeroom /var/lib/homeroom-bot /var/lib/homeroom-backups
USER homeroom
ENV HOMEROOM_CACHE=/var/cache/homeroom HF_HOME=/var/cache/homeroom/hub
