"""Photos and other pictures, as a reader sees them."""

import io
import struct
from typing import cast

from PIL import ExifTags, Image, ImageOps, UnidentifiedImageError
lazy from pillow_heif import register_heif_opener

READABLE = ("PNG", "JPEG", "GIF", "WEBP", "BMP", "TIFF")
_HEIF_BRANDS = (b"ftyphei", b"ftyphev", b"ftypmif1", b"ftypmsf1")


def opened_picture(content: bytes) -> Image.Image | None:
    """Returns None if the file is no picture."""
    if is_heif := content.startswith(_HEIF_BRANDS, 4):
        register_heif_opener(thumbnails=False, depth_images=False, aux_images=False, decode_threads=1)
    try:
        return Image.open(io.BytesIO(content), formats=["HEIF"] if is_heif else READABLE)
    except UnidentifiedImageError:
        return None


def readable_side(picture: Image.Image, page_pixels: int) -> int:
    """Returns the longer side at which a long screenshot has as many pixels as a page."""
    stretch = max(picture.size) / min(picture.size) / 1.5
    return int(page_pixels * min(max(1.0, stretch), 16.0) ** 0.5)


def is_turned(picture: Image.Image) -> bool:
    """Returns whether the camera has noted a rotation. A damaged note must not hide the picture."""
    try:
        return picture.getexif().get(ExifTags.Base.Orientation) not in {None, 1}
    except OSError, SyntaxError, ValueError, struct.error:
        return False


def upright(picture: Image.Image, pixels: int) -> Image.Image:
    """Returns the picture in RGB on white, rotated as its camera has noted, and within `pixels`."""
    if picture.mode.startswith(("I", "F")):  # Pillow would show every value above 255 as white
        deep = picture.convert("F")
        brightest = max(255.0, cast("float", deep.getextrema()[1]))
        picture = deep.point(lambda value: value * (255 / brightest)).convert("L")
    # Pillow would shrink these by dropping pixels, and with them the thin lines of a scan.
    smaller = picture.convert("RGBA") if picture.mode in {"1", "P"} else picture
    # A JPEG is decoded several times faster at a half or a quarter of its size.
    scale = pixels / max(smaller.size)
    smaller.draft(None, (max(1, int(smaller.width * scale)), max(1, int(smaller.height * scale))))
    smaller.thumbnail((pixels, pixels), Image.Resampling.HAMMING)
    turned = ImageOps.exif_transpose(smaller) if is_turned(smaller) else smaller
    if turned.has_transparency_data:
        turned = Image.alpha_composite(Image.new("RGBA", turned.size, "white"), turned.convert("RGBA"))
    return turned.convert("RGB")
