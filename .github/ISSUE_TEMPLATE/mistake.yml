name: Suggest a bug for the gallery
description: A small Raft bug that someone has really written
labels: [gallery]
body:
  - type: textarea
    id: diff
    attributes:
      label: The bug, as a diff against one file of a part
      render: diff
    validations:
      required: true
  - type: input
    id: seen
    attributes:
      label: Where has it occurred?
      description: Name the system, and link to its issue if there is one.
    validations:
      required: true
  - type: textarea
    id: story
    attributes:
      label: What goes wrong as a result?
    validations:
      required: true
