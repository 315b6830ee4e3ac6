package baton.controller.web.metrics;

/** The labels of a sample. An empty value is left out, as Prometheus treats it as absent. */
record Labels(String text) {
  static final Labels NONE = new Labels("");

  static Labels of(String name, String value) {
    return NONE.and(name, value);
  }

  Labels and(String name, String value) {
    if (value == null || value.isEmpty()) {
      return this;
    }
    String escaped = value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    return new Labels(text + (text.isEmpty() ? "" : ",") + name + "=\"" + escaped + '"');
  }

  Labels and(String name, boolean value) {
    return and(name, Boolean.toString(value));
  }
}
