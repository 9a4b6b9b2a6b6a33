name: Bug report
description: A failing test, an invariant violation, or a command or page that misbehaves
labels: [bug]
body:
  - type: textarea
    id: ran
    attributes:
      label: What did you run?
      description: The command and its seed. A failing test prints a replay command; in the playground, use Copy link.
      placeholder: ./dotest.sh part3 'comes back' --seed 17
    validations:
      required: true
  - type: textarea
    id: saw
    attributes:
      label: What did you see, and what did you expect?
    validations:
      required: true
  - type: input
    id: where
    attributes:
      label: What is your environment?
      description: Your OS and the output of `./dotest.sh --version` and `node --version`, plus the browser if a page is involved.
    validations:
      required: true
