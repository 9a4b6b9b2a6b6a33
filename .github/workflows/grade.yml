# For teaching: grades every push to a copy of this repository that has student code in
# exercises/. To set it up, see "Grading on GitHub" in docs/teaching.md.
name: Grade
on:
  push:
    paths: ["exercises/**"]
  workflow_dispatch:
permissions:
  contents: read
jobs:
  exercises:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: list
        run: |
          names=$(ls -d exercises/part*/ 2>/dev/null | xargs -rn1 basename |
            jq -Rnc '[inputs | select(test("-before-[0-9]+$") | not)]')
          echo "names=$names" >> "$GITHUB_OUTPUT"
  grade:
    needs: exercises
    if: needs.exercises.outputs.names != '[]'
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        exercise: ${{ fromJson(needs.exercises.outputs.names) }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - env:
          EXERCISE: exercises/${{ matrix.exercise }}
        run: npm run -s grade -- "$EXERCISE" --junit grade.xml | tee -a "$GITHUB_STEP_SUMMARY"
        shell: bash -o pipefail {0}
      - if: always()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: grade-${{ matrix.exercise }}
          path: |
            grade.xml
            timelines/exercises/
          if-no-files-found: ignore
