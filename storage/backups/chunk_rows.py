"""The chunks that a snapshot names. The queries use no models and migrate nothing: a backup keeps the schema
of its node, so that the node's release can restore it."""

from collections.abc import Collection

from peewee import SqliteDatabase


def external_chunks(database: SqliteDatabase, *, with_bucket: bool = True) -> dict[bytes, int]:
    """The sizes of the chunks whose contents are not inline."""
    if all(column.name != "size" for column in database.get_columns("chunk")):
        return {}
    query = "SELECT sha256, size FROM chunk WHERE length(data) = 0 AND size > 0 AND (? OR bucket_round = 0)"
    return dict(database.execute_sql(query, [with_bucket]))


def in_fetching_order(database: SqliteDatabase, keys: Collection[bytes]) -> list[bytes]:
    """Unused uploads come first, because the nodes may delete them soon. The chunks of a file stay together,
    so that its erasure changes few packs."""
    uses = database.execute_sql(
        'SELECT name, "from" FROM sqlite_master, pragma_foreign_key_list(name) '
        "WHERE \"table\" = 'stored_file' AND name NOT IN ('file_chunk', 'file_owner')"
    )
    selects = " UNION ".join(f'SELECT "{column}" FROM "{table}"' for table, column in uses)  # noqa: S608
    used = {file for (file,) in database.execute_sql(selects)}

    def position(key: bytes) -> tuple[bool, str, int]:
        rows = database.execute_sql("SELECT file_sha256, place FROM file_chunk WHERE chunk_sha256 = ?", [key])
        return max(((file in used, file, place) for file, place in rows), default=(False, "", 0))

    return sorted(keys, key=position)


def files_with(database: SqliteDatabase, keys: Collection[bytes]) -> set[str]:
    """The digests of the files that contain one of the chunks."""
    query = "SELECT file_sha256 FROM file_chunk WHERE chunk_sha256 = ?"
    return {file for key in keys for (file,) in database.execute_sql(query, [key])}
