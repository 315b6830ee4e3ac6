/** Gang scheduling: suspends and resumes jobs that hold the same cores (ADR 0065). */
package baton.controller.apply.gang;
