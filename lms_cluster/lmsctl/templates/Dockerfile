# compose.yaml says how to get the wheel and constraints.txt, and how to build this image.
FROM python:3.15-slim
# For the pages of office files, and for all scripts in the PDF with comments. restic and ssh send the backups.
RUN apt-get update && apt-get install --yes --no-install-recommends \
    libreoffice-writer-nogui libreoffice-impress-nogui libreoffice-calc-nogui libreoffice-math-nogui libseccomp2 libfribidi0 \
    fonts-liberation fonts-crosextra-carlito fonts-crosextra-caladea fonts-noto-core fonts-noto-cjk fonts-noto-color-emoji \
    restic openssh-client \
    && rm -rf /var/lib/apt/lists/*
COPY constraints.txt homeroom-*.whl /tmp/
RUN pip install --no-cache-dir --constraint /tmp/constraints.txt /tmp/homeroom-*.whl \
    && useradd --system --uid 900 --create-home --home-dir $data homeroom \
    && install -d -o homeroom /var/cache/homeroom /var/lib/homeroom-bot /var/lib/homeroom-backups
USER homeroom
ENV HOMEROOM_CACHE=/var/cache/homeroom HF_HOME=/var/cache/homeroom/hub
