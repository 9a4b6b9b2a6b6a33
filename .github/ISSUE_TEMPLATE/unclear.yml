name: Unclear writing
description: A chapter, comment, message or exercise that you had to read twice
labels: [prose]
body:
  - type: input
    id: place
    attributes:
      label: Where is it?
      placeholder: docs/part2.md, “Committing”
    validations:
      required: true
  - type: textarea
    id: stuck
    attributes:
      label: What did you think it meant, and what did it turn out to mean?
    validations:
      required: true
