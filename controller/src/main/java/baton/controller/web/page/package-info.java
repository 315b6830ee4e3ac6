/** Serves the live page's files, which are resources of this package (ADR 0078). */
package baton.controller.web.page;
