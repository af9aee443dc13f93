package terminal

// FileWidth is the line width of a failure's text.
const FileWidth = 120
