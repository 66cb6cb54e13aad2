"""Materials of earlier releases in which hidden parts were found."""

from peewee import ForeignKeyField, IntegerField

from storage.state.connection import BaseModel
from storage.state.models.materials import Material


class HiddenPartsNotice(BaseModel):
    material = ForeignKeyField(Material, column_name="material", primary_key=True)
    material_id: int
    notice = IntegerField(null=True)
    """The lowest number of the materials that one notification lists. Null until it is sent."""

    class Meta:
        since = 9
