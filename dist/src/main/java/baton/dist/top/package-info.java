/**
 * {@code baton top}. {@code TopModel} and {@code Screen} are pure. {@code TopSession} feeds them
 * with keys and with the API's answers, and draws the result.
 */
package baton.dist.top;
