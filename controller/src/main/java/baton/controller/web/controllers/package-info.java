/** The API's view of the controller group. It answers without a quorum, when it is needed most. */
package baton.controller.web.controllers;
