"""A small Canvas export and Moodle backup. Each part that students cannot open there says SECRET."""

import io
import tarfile
from collections.abc import Mapping


def tag(element: str, inner: str = "", /, **fields: object) -> str:
    children = "".join(f"<{name}>{text}</{name}>" for name, text in fields.items())
    return f"<{element}>{children}{inner}</{element.split(maxsplit=1)[0]}>"


def canvas() -> dict[str, str]:
    def page(title: str, text: str, state: str = "active") -> str:
        head = f'<title>{title}</title><meta name="workflow_state" content="{state}"/>'
        return tag("html", head=head, body=text)

    def module(title: str, position: int, names: str, **fields: str) -> str:
        items = (tag("item", identifierref=name, position=at) for at, name in enumerate(names.split()))
        return tag("module", title=title, position=position, items="".join(items), **fields)

    files = {
        "wiki_content/w.html": page("Waders", '<p>See <img src="$IMS-CC-FILEBASE$/My%20Media/a.png?x=1">'),
        "wiki_content/a.html": page("Auks", "Puffins."),
        "wiki_content/b.html": page("B", 'SECRET <img src="$IMS-CC-FILEBASE$/b.png">', "unpublished"),
        "wiki_content/c.html": page("C", "SECRET"),
        "web_resources/Gulls.txt": "Terns.",
        "web_resources/My Media/a.png": "a heron",
        **{
            f"web_resources/{x}": f"SECRET {x}"
            for x in ("b.png", "d.txt", "e.txt", "x/y/f.txt", "My Media/g.txt")
        },
        "g1/week-1.html": page("Assignment", "SECRET"),
        "g2/assessment_qti.xml": tag("questestinterop", "SECRET"),
    }
    resources = "".join(tag(f'resource identifier="{x.split("/")[-1]}" href="{x}"') for x in files)
    modules = module("Cliffs", 2, "a.html b.html") + module("Shores", 1, "w.html Gulls.txt")
    modules += module("Later", 3, "c.html", workflow_state="unpublished")
    modules += module("Last", 4, "d.txt", unlock_at="2199-01-01T00:00:00")
    return files | {
        "imsmanifest.xml": tag('manifest xmlns="urn:manifest"', resources=resources),
        "course_settings/canvas_export.txt": "Export",
        "course_settings/module_meta.xml": tag('modules xmlns="urn:canvas"', modules),
        "course_settings/files_meta.xml": tag(
            'fileMeta xmlns="urn:canvas"',
            folders=tag('folder path="My Media"', hidden="true") + tag('folder path="x"', locked="true"),
            files=tag('file identifier="e.txt"', locked="true"),
        ),
    }


def moodle() -> dict[str, str]:
    files, stored, activities, sections = {}, "", "", ""
    for number, (kind, title, section, name, content, settings) in enumerate(
        [
            ("page", "Waders", 1, "a.png", "a heron", {}),
            ("resource", "Gulls", 1, "g.txt", "Terns.", {"availability": '{"op":"|","c":[]}'}),
            ("folder", "More", 2, "Auks.txt", "Puffins.", {"availability": "$@NULL@$"}),
            ("resource", "B", 2, "b.txt", "SECRET", {"visible": 0}),
            ("resource", "C", 2, "c.txt", "SECRET", {"availability": '{"c":[{"type":"date"}]}'}),
            ("resource", "D", 3, "d.txt", "SECRET", {}),
            ("subsection", "E", 3, "e.txt", "SECRET", {}),
            ("resource", "F", 4, "f.txt", "SECRET", {}),
            ("assign", "G", 1, "g.txt", "SECRET", {}),
        ]
    ):
        directory = f"activities/{kind}_{number}"
        activities += tag(
            "activity", moduleid=number, sectionid=section, modulename=kind, title=title, directory=directory
        )
        text = tag(kind, content='&lt;p>See &lt;img src="@@PLUGINFILE@@/a.png">')
        files[f"{directory}/{kind}.xml"] = tag(f'activity contextid="{number}"', text)
        files[f"{directory}/module.xml"] = tag("module", **{"visible": 1, **settings})
        files[f"files/ab/ab{number}"] = content
        place = {"contextid": number, "component": f"mod_{kind}", "filearea": "content", "filepath": "/"}
        stored += tag("file", contenthash=f"ab{number}", filename=name, **place)
    for number, name in enumerate(["Shores", "Cliffs", "Later", "Inside"], 1):
        directory = f"sections/section_{number}"
        sections += tag("section", sectionid=number, directory=directory, parentcmid=6 if number == 4 else "")
        files[f"{directory}/section.xml"] = tag("section", number=number, name=name, visible=int(number != 3))
    index = tag("moodle_backup", information=tag("contents", activities=activities, sections=sections))
    return files | {"moodle_backup.xml": index, "files.xml": tag("files", stored), "users.xml": "SECRET"}


def tarred(files: Mapping[str, str]) -> bytes:
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:gz") as archive:
        for path, text in files.items():
            member = tarfile.TarInfo(path)
            member.size = len(text.encode())
            archive.addfile(member, io.BytesIO(text.encode()))
    return packed.getvalue()
