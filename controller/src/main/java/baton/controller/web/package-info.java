/**
 * The JSON API under {@code /api/v1}: what all its endpoints share. Subpackages hold the endpoints,
 * the login and the live page.
 */
package baton.controller.web;
