"""The arguments of an author's own commands stay separate words."""

import pytest

from documents.formats.latex.reader import read_latex


@pytest.mark.parametrize(
    ("source", "words"),
    [
        (r"\meeting{Herons}{Chapter two}{Sheet}.", "Herons Chapter two Sheet."),
        (r"\meeting{Herons}{}{Sheet}\meeting{Owls}{Quiz}Then", "Herons Sheet Owls Quiz Then"),
        (r"\begin{week}{One}{Herons}Text\end{week}", "One Herons Text"),
        (r"\newcommand{\row}[3]{\textbf{#1}\hfill#2\hspace{1cm}#3}\row{Mon}{Owls}{Quiz}", "Mon Owls Quiz"),
        (r"\newcommand{\row}[2]{#1\quad#2\newline}\row{Mon}{Owls}\row{Tue}{Quiz}", "Mon Owls Tue Quiz"),
        (r"\newcommand{\row}[2]{\makebox[2cm][l]{#1}\parbox{3cm}{#2}}\row{Mon}{Owls}", "Mon Owls"),
        (r"\newcommand{\row}[3][x]{#2, #3}\row{Mon}{Owls}", "Mon Owls"),
        (r"\newcommand{\word}[2]{#1#2}\word{king}{fisher}", "kingfisher"),
        (r"Gr{\"u}{\ss}e {T}{C}P \initial{H}erons", "Grüße TCP Herons"),
    ],
)
def test_arguments_are_separate_words(source: str, words: str) -> None:
    (section,) = read_latex(source.encode())
    assert section.text.split() == words.split()
