// The pages that guests of a public council read.
import { returnMember } from "../joining/member_return.js";
import "../frame/page_loaded.js";

returnMember();
