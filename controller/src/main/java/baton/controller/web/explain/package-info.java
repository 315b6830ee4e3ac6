/** {@code GET /api/v1/jobs/{id}/explanation}: a job's conditions together with its forecast. */
package baton.controller.web.explain;
