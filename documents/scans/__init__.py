"""A copier's stack of exams: recognises its pages, and cuts it into one PDF for each paper."""
